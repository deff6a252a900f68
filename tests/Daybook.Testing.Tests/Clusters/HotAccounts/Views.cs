using System.Collections.Immutable;
using System.Globalization;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>What one call of a handler, or one read, saw of some wallets.</summary>
/// <param name="Number">Its place among all views.</param>
/// <param name="Ticket">The command or read.</param>
/// <param name="Time">When the handler was called.</param>
/// <param name="Writes">Whether the handler went on to change all of these wallets.</param>
/// <param name="Wallets">The views that had made each state. The first wallet is the one that the command names first.</param>
internal sealed record View(long Number, int Ticket, DateTimeOffset Time, bool Writes, (string Key, ImmutableArray<long> History)[] Wallets)
{
    public override string ToString() =>
        $"ticket {Ticket}, view {Number} of {string.Join(", ", Wallets.Select(one => $"{one.Key} [{string.Join(' ', one.History)}]"))}";
}

/// <summary>All views of one run, whether or not their decisions were committed. Two seeded bugs leak them.</summary>
internal sealed class Views
{
    [ThreadStatic]
    private static Views? t_current;

    private readonly List<View> _all = [];
    private readonly ClusterBug _bug;

    private Views(ClusterBug bug) => _bug = bug;

    public static Views Current => t_current!;

    public View this[long number] => _all[(int)number];

    /// <summary>Notes what the handlers of this thread are shown from now on.</summary>
    public static Views Begin(ClusterBug bug) => t_current = new Views(bug);

    /// <returns>The number of the view.</returns>
    public long Note(int ticket, DateTimeOffset time, bool writes, (string Key, Wallet? State)[] wallets)
    {
        _all.Add(new View(_all.Count, ticket, time, writes, Array.ConvertAll(wallets, one => (one.Key, one.State?.Views ?? []))));
        return _all.Count - 1;
    }

    /// <summary>Notes what a read returned.</summary>
    public View NoteRead(int ticket, string key, Wallet? state)
    {
        if (_bug == ClusterBug.TentativeRead && _all.FindLast(view => view.Writes && view.Wallets.Any(one => one.Key == key)) is { } last)
            state = new Wallet(0, last.Wallets.First(one => one.Key == key).History.Add(last.Number));
        return this[Note(ticket, default, writes: false, [(key, state)])];
    }

    /// <summary>The view on which a command was rejected before, if the seeded bug keeps that rejection.</summary>
    public long? KeptRejectionOf(int ticket) =>
        _bug == ClusterBug.KeptRejection ? _all.Find(view => view.Ticket == ticket && !view.Writes)?.Number : null;

    /// <summary>The view that a rejection or an error names, as in "view 7."; null if it names none.</summary>
    public View? NamedIn(string text) =>
        text.Split("view ") is [_, .., var rest] ? this[long.Parse(rest.Split('.')[0], CultureInfo.InvariantCulture)] : null;
}
