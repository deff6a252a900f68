namespace Daybook.AspNetCore;

/// <summary>Marks an endpoint that the application maps with a method of Daybook.</summary>
internal interface IDaybookRoute
{
    /// <summary>Whether each request sends a command of this type, or may show an aggregate with this state.</summary>
    bool Concerns(Type type, DaybookHttpOptions options);
}

/// <summary>Marks an endpoint at which Daybook sends commands of one type.</summary>
internal sealed record SentType(Type Command) : IDaybookRoute
{
    public bool Concerns(Type type, DaybookHttpOptions options) => type == Command;
}

/// <summary>Marks an endpoint that streams events.</summary>
internal sealed record EventRoute(EventFilter? Filter) : IDaybookRoute
{
    /// <summary>Any stream can have events of any type, so only a category rules an aggregate out. Categories can be nested.</summary>
    public bool Concerns(Type type, DaybookHttpOptions options) => options.Catalog.Aggregates.Any(aggregate => aggregate.StateType == type
        && (Filter?.Category is not { } category || IsWithin(aggregate.Category, category) || IsWithin(category, aggregate.Category)));

    private static bool IsWithin(string inner, string outer) => $"{inner}/".StartsWith($"{outer}/", StringComparison.Ordinal);
}

/// <summary>Marks an endpoint that streams a live result from documents of one type.</summary>
internal sealed record WatchRoute(Type Document) : IDaybookRoute
{
    public bool Concerns(Type type, DaybookHttpOptions options) => type == Document;
}

/// <summary>Marks an endpoint whose requests name their aggregates.</summary>
internal sealed record TogetherRoute : IDaybookRoute
{
    public bool Concerns(Type type, DaybookHttpOptions options) => false;
}

/// <summary>Marks an endpoint that only responds with 404, and so needs no policy.</summary>
internal sealed record NotFoundRoute;
