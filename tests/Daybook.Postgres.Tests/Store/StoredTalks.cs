using Daybook.Postgres.Tests.Books;
using Daybook.Projections;
using Daybook.Servers;

namespace Daybook.Postgres.Tests.Store;

[EventType("guest.registered.v1")]
public sealed record GuestRegistered([PersonalData] string? Name);

public sealed record Guest(string? Name)
{
    public static Guest Create(GuestRegistered registered) => new(registered.Name);
}

public sealed record RegisterGuest(string Guest, [PersonalData] string? Name);

public static class GuestHandlers
{
    public static Decision Handle(RegisterGuest command, Guest? guest) => Decision.Emit(new GuestRegistered(command.Name));
}

[Projection("spoken")]
public sealed class Spoken : IDocumentProjection<Heard>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Said ? ["all"] : [];

    public Heard? Apply(string key, Heard? heard, ProjectedEvent projected) => new((heard?.Count ?? 0) + 1);
}

/// <summary>A book that uses every part of its database: ledgers, coordination, a read model and personal data.</summary>
internal static class StoredTalks
{
    internal static DaybookBuilder WithTalks(this DaybookBuilder builder) => builder.AddHandlers(typeof(TalkHandlers))
        .AddHandlers(typeof(GuestHandlers)).AddProjection<Spoken, Heard>().Configure(options => options.Partitions = 2);

    internal static async Task RegisterAsync(this Book book, string guest, string name) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new RegisterGuest(guest, name), new CommandId(Guid.NewGuid())));

    /// <summary>Sends a command, retries it while the book is unavailable, and waits for the read model.</summary>
    /// <returns>How many such commands the read model has counted.</returns>
    internal static async Task<int> SpeakAsync(this Book book)
    {
        var id = new CommandId(Guid.NewGuid());
        await Wait.UntilAsync(() => TryAsync(async () =>
        {
            if (await book.SendAsync(new Speak("a", "words"), id).AsTask().WaitAsync(Wait.Limit) is not Outcome.Accepted accepted)
                return false;
            await book.Projections.WaitForAsync("spoken", accepted.Position).AsTask().WaitAsync(Wait.Limit);
            return true;
        }), "the command was accepted and projected");
        Heard? heard = null;
        await Wait.UntilAsync(
            () => TryAsync(async () => (heard = await book.ReadModel<Heard>().GetAsync("all")) is not null), "it was read");
        return heard!.Count;
    }

    private static async Task<bool> TryAsync(Func<Task<bool>> attempt)
    {
        try
        {
            return await attempt();
        }
        catch (DaybookException error) when (error.IsTransient)
        {
            return false;
        }
    }
}
