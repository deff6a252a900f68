namespace Daybook.Testing.Tests.Lives;

/// <summary>A tenant of the shop, or the part of the book that belongs to none.</summary>
/// <param name="Tenant">The tenant's name; null for none.</param>
internal readonly record struct Scope(string? Tenant)
{
    /// <summary>One name starts with the other, so that a careless comparison of prefixes shows.</summary>
    public static IReadOnlyList<Scope> All { get; } = [default, new("north"), new("northeast")];

    public static Scope Any(Random random) => All[random.Next(All.Count)];

    /// <summary>The scope that a stored name belongs to.</summary>
    public static Scope Of(StreamId stored) => stored.Value.Split("/@tenant:") is [_, var rest, ..] ? new(rest.Split('/')[0]) : default;

    public IDaybook In(Book book) => Tenant is null ? book : book.ForTenant(Tenant);

    public IPersonalData PersonalDataIn(Book book) => Tenant is null ? book.PersonalData : book.ForTenant(Tenant).PersonalData;

    /// <summary>A key as the book stores it. The services outside the book use the same name.</summary>
    public string Stored(string key) => Tenant is null ? key : $"@tenant:{Tenant}/{key}";

    public override string ToString() => Tenant ?? "no tenant";
}

/// <summary>A command for one scope, with an id that the other scopes use too.</summary>
internal sealed record ScopedCommand(Scope Scope, object Command, CommandId Id)
{
    public override string ToString() => $"{Command} for {Scope}";
}
