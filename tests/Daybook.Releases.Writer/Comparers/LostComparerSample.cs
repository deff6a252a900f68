using Daybook.Releases.Samples;

namespace Daybook.Releases.Comparers;

[EventType("invited.v1")]
public sealed record Invited(string Name);

public sealed record Invite(string Party, string Name);

public sealed record Party(Dictionary<string, int> Guests)
{
    public static Party Create(Invited e) => new(new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { [e.Name] = 0 });

    public Party Apply(Invited e)
    {
        Guests.Add(e.Name, Guests.Count);
        return this;
    }
}

public static class PartyHandlers
{
    public static Decision Handle(Invite command, Party? party) => Decision.Emit(new Invited(command.Name));
}

/// <summary>0.5.0 dropped a state's comparer after each event, and so recorded a duplicate that the comparer rejects.</summary>
internal sealed class LostComparerSample(string folder) : Sample(folder)
{
    private static readonly string[] s_names = ["ann", "bob", "ANN"];

    public override IEnumerable<Step> Steps => s_names.Select((name, index) => Step.Of(index + 1, new Invite("tea", name)));

    public override Step Next => Step.Of(9000, new Invite("tea", "cat"));

    protected override DaybookBuilder Builder() => base.Builder().AddHandlers(typeof(PartyHandlers));

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        yield return await book.StateAsync<Party>("tea");
    }
}
