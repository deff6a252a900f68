using System.Collections.Concurrent;
using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Model;

/// <summary>A name that is not registered, and resembles one that is.</summary>
/// <param name="Kind">What it names, such as "category".</param>
/// <param name="Name">The name.</param>
/// <param name="Meant">The registered name.</param>
/// <param name="IsCertain">Whether it is that name's class, or differs only in case and punctuation.</param>
internal sealed record Misspelling(string Kind, string Name, string Meant, bool IsCertain)
{
    public static Misspelling? OfCategory(BookModel model, string name) =>
        model.RawNames.Contains(name) ? null : Of("category", name, model.Aggregates.Select(each => (each.Category, each.StateType)));

    public static Misspelling? OfEventType(BookModel model, string name) =>
        model.Codec.IsIgnored(name) || model.RawNames.Contains(name) ? null
            : Of("event type", name, model.Codec.Registered.Types.Select(each => (each.Key, each.Value)));

    /// <summary>The error for a name that no stored data has.</summary>
    /// <param name="user">What has the name, such as "A filter".</param>
    /// <param name="also">What else a correction needs, starting with a comma.</param>
    public string Refusal(string user, string also = "") =>
        $"{user} names the {Kind} '{Name}', which the book does not have. Use its stored name, '{Meant}'{also}. If raw appends will use " +
        $"'{Name}', declare it with AddRawName(\"{Name}\").";

    /// <returns>Null if the name is registered, or like none that is.</returns>
    public static Misspelling? Of(string kind, string name, IEnumerable<(string Name, Type Class)> registered)
    {
        var all = registered.ToList();
        if (all.Exists(each => each.Name == name))
            return null;
        if (all.Find(each => Spelling.AreAlike(each.Name, name) || each.Class.Name == name || each.Class.FullName == name).Name is { } same)
            return new(kind, name, same, IsCertain: true);
        return all.Find(each => Spelling.AreSimilar(each.Name, name) || Spelling.AreAlike(each.Class.Name, name)).Name is { } similar
            ? new(kind, name, similar, IsCertain: false)
            : null;
    }
}

/// <summary>Reports names that select nothing. Raw streams, their events and subscriptions need no registration and may appear later, so
/// only a name that resembles a registered one is an error. Any other is logged once.</summary>
internal sealed partial class UnknownNames(InjectedObjects objects)
{
    private const int MostNames = 100;

    private readonly ConcurrentDictionary<(string User, string Kind, string Name), bool> _logged = new();
    private readonly ConcurrentDictionary<Misspelling, bool> _accepted = new();

    public bool NeedsSearch(Misspelling suspect) => !_accepted.ContainsKey(suspect);

    /// <summary>Notes that a name may be used, so that the book is not searched for it again.</summary>
    public void Accept(Misspelling suspect)
    {
        if (_accepted.Count < MostNames)
            _accepted[suspect] = true;
    }

    /// <param name="user">What has the name, such as "A filter".</param>
    /// <param name="mistake">A name that no stored data has.</param>
    /// <param name="mayFail">False if the caller must continue.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>.</exception>
    public void Report(string user, Misspelling mistake, bool mayFail = true)
    {
        if (mayFail)
            throw new DaybookException(ErrorCode.InvalidArgument, mistake.Refusal(user));
        Warn(user, mistake.Kind, mistake.Name, $"Did you mean '{mistake.Meant}'?");
    }

    public void Warn(string user, string kind, string name, string advice = "Check the spelling.")
    {
        if (_logged.Count < MostNames && _logged.TryAdd((user, kind, name), true))
            LogUnknown(objects.Logger, user, kind, name, advice);
    }

    [LoggerMessage(1506, LogLevel.Warning, "{User} names the {Kind} '{Name}', which the book does not have. {Advice}")]
    private static partial void LogUnknown(ILogger logger, string user, string kind, string name, string advice);
}
