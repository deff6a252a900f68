namespace Daybook.Testing.Scenarios;

/// <summary>The book of one run of a scenario.</summary>
/// <param name="script">The scenario.</param>
/// <param name="book">The book.</param>
/// <param name="clock">Its time of day.</param>
internal sealed class ScenarioBook(ScenarioScript script, Book book, ScenarioClock clock)
{
    private SortedDictionary<StreamId, long> _versions =
        new(script.Streams(new BookProbe(book)).Distinct().ToDictionary(stream => stream, _ => 0L));

    /// <summary>The book as it is open now.</summary>
    public Book Book { get; set; } = book;

    public BookProbe Probe => new(Book);

    /// <summary>Every stream that the scenario names, and how many events it had before the present command.</summary>
    public IReadOnlyDictionary<StreamId, long> Versions => _versions;

    /// <summary>The command that is sent now, or was sent last.</summary>
    public ScenarioStep Step { get; private set; } = script.Steps[0];

    /// <summary>Whether there are other commands.</summary>
    public bool HasSeveral => script.Steps.Count > 1;

    /// <summary>Sets the clock, and writes what was given.</summary>
    /// <param name="step">The next command.</param>
    /// <param name="settle">Carries out a write until its outcome is known.</param>
    public async Task ArrangeAsync(ScenarioStep step, Func<Func<Book, ValueTask<Outcome>>, ValueTask<Outcome>> settle)
    {
        (Step, clock.Now) = (step, step.Time);
        for (var i = 0; i < step.Givens.Count; i++)
            await GiveAsync(step.Givens[i], new CommandId(new Guid(i + 1, (short)step.Number, 0, new byte[8])), settle);
    }

    /// <summary>What is there now is what the next command finds.</summary>
    public async Task GoOnAsync()
    {
        var versions = new SortedDictionary<StreamId, long>();
        foreach (var stream in _versions.Keys)
            versions[stream] = (await Probe.ReadAsync(stream, null, ReadDirection.Backwards).FirstOrDefaultAsync())?.Version.Value ?? 0;
        _versions = versions;
    }

    private async Task GiveAsync(KeyedEvents given, CommandId id, Func<Func<Book, ValueTask<Outcome>>, ValueTask<Outcome>> settle)
    {
        var stream = StreamFinder.Find(Probe, given);
        var events = given.Events.Select(Probe.Catalog.Encode).ToArray();
        foreach (var (placed, _) in StreamFinder.Place(Probe, given))
            _versions[placed]++;
        if (events.Length == 0)
            return;
        var outcome = await settle(open => open.Streams.AppendAsync(stream, ExpectedVersion.Any, events, id));
        if (outcome is not Outcome.Accepted)
            throw new ScenarioException($"The events given for '{stream}' could not be written: {outcome}.");
    }
}
