using System.Reflection;

namespace Daybook;

/// <summary>The defaults and refusals that an edition chooses (docs/reference/edition.md). Read a choice once, when a type is registered
/// or a consumer starts. The default value has the rules of programs without an edition.</summary>
/// <param name="Number">0 for no edition.</param>
internal readonly record struct Edition(int Number)
{
    /// <summary>The remedy that every warning about a guess offers.</summary>
    public const string Setting = "<DaybookEdition>1</DaybookEdition>";

    private const int Newest = 1;

    /// <summary>For a projection: it runs by command unless it declares another order, and its code is not inspected.</summary>
    public bool OrdersByCommand => Number >= 1;

    /// <summary>For a projection: an event that fails stops the whole ordered build.</summary>
    public bool StopsAsAWhole => Number >= 1;

    /// <summary>For a projection: the start fails if the build cannot have its order.</summary>
    public bool RequiresOrder => Number >= 1;

    /// <summary>For a projection: an ordered build may apply events to different documents at the same time.</summary>
    public bool FoldsConcurrently => Number >= 1;

    /// <summary>For a handler: a timer whose key is ambiguous is refused.</summary>
    public bool RefusesAmbiguousTimers => Number >= 1;

    /// <summary>For a state or handler: each convention of Marten and Wolverine is followed or refused, and so is an ambiguous key.
    /// </summary>
    public bool FollowsConventions => Number >= 1;

    /// <summary>For a state: the members that its serializer ignores keep the values that its events gave them.</summary>
    public bool KeepsIgnoredMembers => Number >= 1;

    /// <summary>For a state: its copies share a static instance even if its code may change it.</summary>
    public bool SharesStaticDefaults => Number >= 1;

    /// <summary>For a behavior: it must declare whether it authorizes.</summary>
    public bool RequiresBehaviorRole => Number >= 1;

    /// <summary>For the book: an event that a sole subscriber has refused holds back the events of all partitions.</summary>
    public bool NackHoldsAllEvents => Number >= 1;

    /// <summary>For the book: with several owners, a checked command claims its id at the id's home instead of asking all of them.
    /// </summary>
    public bool ClaimsIds => Number >= 1;

    /// <summary>The edition that a type declares, or else its nearest enclosing type, or else its assembly.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: this release does not know the edition.</exception>
    public static Edition Of(Type? type)
    {
        for (var scope = type; scope is not null; scope = scope.DeclaringType)
        {
            if (scope.GetCustomAttribute<DaybookEditionAttribute>() is { } declared)
                return Known(declared.Edition, $"The type '{scope}'");
        }
        return OfAssembly(type?.Assembly);
    }

    /// <summary>The edition for the rules of a whole book: the oldest among its handlers, or the program's if it has none.</summary>
    /// <param name="handlers">Each handler's declaration and edition.</param>
    /// <param name="warn">Is told if they disagree.</param>
    public static Edition OfBook(IReadOnlyCollection<(string Name, Edition Edition)> handlers, Action<string> warn)
    {
        if (handlers.Count == 0)
            return OfAssembly(Assembly.GetEntryAssembly());
        var oldest = handlers.MinBy(handler => handler.Edition.Number);
        var newest = handlers.MaxBy(handler => handler.Edition.Number);
        if (oldest.Edition != newest.Edition)
            warn($"The handler {newest.Name} uses edition {newest.Edition.Number}, but {oldest.Name} does not, so the older rules " +
                $"apply to the book as a whole. Set {Setting} in every project that has handlers.");
        return oldest.Edition;
    }

    private static Edition OfAssembly(Assembly? assembly) => assembly?.GetCustomAttribute<DaybookEditionAttribute>() is { } declared
        ? Known(declared.Edition, $"The assembly '{assembly.GetName().Name}'")
        : default;

    private static Edition Known(int number, string declarer) => number is >= 0 and <= Newest
        ? new(number)
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"{declarer} declares edition {number}, but this version of Daybook knows only edition {Newest}. " +
            $"Set DaybookEdition to {Newest}, or update the Daybook packages.");
}
