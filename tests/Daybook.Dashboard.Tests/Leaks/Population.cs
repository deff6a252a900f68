namespace Daybook.Dashboard.Tests.Leaks;

/// <summary>The features of a generated book. The bits of the seed choose them, so 64 seeds have every combination.</summary>
internal sealed record Variant(int Seed)
{
    public bool IsPersonal => (Seed & 1) != 0;

    /// <summary>Whether a patron's name belongs to another data subject than its aggregate.</summary>
    public bool NamesSubject => (Seed & 2) != 0;

    public bool IsTagged => (Seed & 4) != 0;

    public bool IsInTenant => (Seed & 8) != 0;

    public bool IsPlaced => (Seed & 16) != 0;

    public bool IsInFolder => (Seed & 32) != 0;
}

/// <summary>The aggregates and commands of one tenant, which spread the values of one aggregate to every <see cref="Spot"/>.</summary>
/// <param name="variant">The book.</param>
/// <param name="tenant">The tenant; null for none.</param>
/// <param name="number">Tells its values from those of another population. It is in their middle, since a search in
/// Base64 misses their ends.</param>
internal sealed class Population(Variant variant, string? tenant, int number)
{
    public const string Source = "near:source", Correlation = "marked", Subscription = "parking";

    private static readonly string[] s_others = ["near:other", "far:one", "away:two"];

    public string? Tenant => tenant;

    /// <summary>It is copied only to places that can be redacted.</summary>
    public string Card => $"4000123{number}56789010";

    /// <summary>It is copied to places that cannot.</summary>
    public string Reference => $"ref-5{number}501234-7";

    public string Name => $"Marker{number} Person";

    public StreamId Stream => StreamOf(Source);

    public StreamId Subject => variant.NamesSubject ? StreamId.For("patron", "holder") : Stream;

    public Type State => variant.IsPersonal ? typeof(Patron) : typeof(Firm);

    public IReadOnlyList<string> Keys { get; } = [Source, .. s_others];

    public IEnumerable<StreamId> Streams => Keys.Select(StreamOf).Append(StreamId.For("desk", "front"));

    public List<(CommandId Id, Step? Step)> Commands { get; } = [];

    /// <summary>Its handler throws an error that quotes the card, and the name if there is one.</summary>
    public object FailingCommand => variant.IsPersonal
        ? new RemindPatron(Source, $"card {Card}", Name, MarkedHandlers.Fee, MarkedHandlers.Plan, Fails: true)
        : new RemindFirm(Source, $"card {Card}", MarkedHandlers.Fee, MarkedHandlers.Plan, Fails: true);

    public IDaybook In(IDaybook book) => tenant is null ? book : book.ForTenant(tenant);

    public StreamId Stored(StreamId stream) =>
        tenant is null ? stream : new(stream.Value.Insert(stream.Value.IndexOf('/', StringComparison.Ordinal) + 1, $"@tenant:{tenant}/"));

    public CommandId Stored(CommandId id) => tenant is null ? id : id.InScopeOf(tenant);

    /// <summary>Sends a command for each spot and each way to touch the aggregates, with a random partner and order.</summary>
    public async Task SpreadAsync(IDaybook book, Random random)
    {
        await OpenAsync(book, Source, new("creditCard", Card, Reference), variant.IsTagged ? "front" : null, Name);
        foreach (var (i, key) in s_others.Index())
            await OpenAsync(book, key, new("creditCard", $"5000-{i}", "none"), null, $"Other Body{i}");
        foreach (var spot in Enum.GetValues<Spot>())
        {
            // A partition parks at its first failed timer, and keeps the later ones for an operator.
            foreach (var touch in spot == Spot.FailingTimer ? [Touch.Source] : new[] { Touch.None, Touch.Source, Touch.Other })
                await AskAsync(book, new Step(spot, touch, SourceIsFirst: random.Next(2) == 0), random);
        }
    }

    public Task AskAsync(IDaybook book, Step step, Random random)
    {
        var other = s_others[random.Next(s_others.Length)];
        var (first, second) = step.SourceIsFirst ? (Source, other) : (other, Source);
        return SendAsync(book, step, (variant.IsPersonal, step.Spot == Spot.MarkedResult) switch
        {
            (true, true) => new AskPatronsForReceipt(first, second, step),
            (true, false) => new AskPatrons(first, second, step),
            (false, true) => new AskFirmsForReceipt(first, second, step),
            _ => new AskFirms(first, second, step),
        });
    }

    private StreamId StreamOf(string key) => StreamId.For(variant.IsPersonal ? "patron" : "firm", key);

    private Task OpenAsync(IDaybook book, string key, Method method, string? desk, string name) => SendAsync(book, null, variant.IsPersonal
        ? new OpenPatron(key, method, desk, !variant.NamesSubject ? null : key == Source ? "holder" : key, name)
        : new OpenFirm(key, method, desk));

    private async Task SendAsync(IDaybook book, Step? step, object command)
    {
        var id = CommandId.From("marked", $"{Commands.Count}");
        Commands.Add((id, step));
        var headers = step?.Spot == Spot.Header ? new Dictionary<string, string> { ["reference"] = Reference } : null;
        var outcome = await In(book).SendAsync(command, id, new CommandOptions { CorrelationId = Correlation, Headers = headers });
        if (outcome is not Outcome.InDoubt)
            Assert.Equal(step?.Spot is Spot.Detail or Spot.Reason, outcome is Outcome.Rejected);
    }
}
