using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Daybook.Core.Model;
using Xunit.Abstractions;

namespace Daybook.Core.Tests.Shapes.Generated;

/// <summary>
/// Each seed gives an event type and a few releases that change it. Every release that the check admits stores random values, and each
/// later one reads them with the real serializer, whatever the check says.
/// </summary>
[Slow]
public sealed class GeneratedReleaseTests(ITestOutputHelper output)
{
    private const int Releases = 6;
    private const int ValuesPerRelease = 10;
    private const int SoakSeeds = 500;

    private static readonly ConcurrentDictionary<int, Trial[]> s_trials = new();

    [Fact]
    public void Admitted_release_reads_every_old_value_with_the_same_meaning()
    {
        var changed = Trials(Tier.Size(12, SoakSeeds)).Where(trial => !trial.IsUnchanged).ToList();
        var admitted = changed.FindAll(trial => trial.Findings.Length == 0);
        var misread = changed.Count(trial => trial.Misreading is not null);
        output.WriteLine($"{changed.Count} changes, {admitted.Count} admitted, {misread} misread");

        ExpectNone(admitted.Where(trial => trial.Misreading is not null));
        Assert.InRange(misread, changed.Count / 5, changed.Count);
        Assert.InRange(admitted.Count, changed.Count / 4, changed.Count * 3 / 4);
    }

    [Fact]
    public void Unchanged_type_is_never_refused_and_adds_no_record() =>
        ExpectNone(Trials(Tier.Size(12, SoakSeeds)).Where(trial => trial is { IsUnchanged: true, Findings: [_, ..] }));

    [Fact]
    public void Release_that_is_rolled_back_to_fails_what_it_would_misread_and_nothing_of_its_own() =>
        ExpectNone(Trials(Tier.Size(12, SoakSeeds)).Where(trial => trial.RollbackFault is not null));

    /// <summary>Seeds a bug: without this rule, the check would admit a release that misreads.</summary>
    [Theory, Soak]
    [InlineData("a base64 string")]
    [InlineData("would be read as a set")]
    [InlineData("If 'M")]
    [InlineData("or null, but")]
    [InlineData("Keep its default")]
    [InlineData("Keep the way in which it is converted")]
    [InlineData("which it cannot read")]
    public void Check_that_lacks_one_rule_is_caught(string rule) => Assert.Contains(Trials(SoakSeeds),
        trial => trial is { Misreading: not null, Findings: [_, ..] }
            && trial.Findings.All(text => text.Contains(rule, StringComparison.Ordinal)));

    private static IEnumerable<Trial> Trials(int seeds) =>
        Enumerable.Range(0, seeds).SelectMany(seed => s_trials.GetOrAdd(seed, _ => [.. Run(seed)]));

    private static void ExpectNone(IEnumerable<Trial> failed) => Assert.False(failed.Any(), string.Join('\n', failed.Take(10)));

    private static IEnumerable<Trial> Run(int seed)
    {
        var (random, records, stored) = (new Random(seed), new List<RecordedShape>(), new List<(string Json, List<object?> Meanings)>());
        var generator = new SpecGenerator(random);
        var running = generator.Object();
        Release? previous = null;
        for (var number = 0; number < Releases; number++)
        {
            var release = new Release(number == 0 ? running : generator.Change(running), random);
            var plan = release.Compare(records);
            string[] findings = [.. plan.Mismatches.Concat(plan.Rollbacks).SelectMany(found => found.Changes, (_, change) => change.Text)];
            var misreading = stored.Select(value => release.Misreading(value.Json, value.Meanings)).OfType<string>().FirstOrDefault();
            var isAdmitted = findings.Length == 0 && misreading is null;
            yield return new(seed, number, false, findings, misreading)
            {
                Shapes = [.. records, release.Shape.ToRecord()],
                RollbackFault = isAdmitted
                    ? previous?.FaultAfterRollback(release, records, plan.Additions, stored.Select(each => each.Json))
                    : null,
            };
            if (!isAdmitted)
                continue;
            previous = release;
            records.AddRange(plan.Additions);
            stored.AddRange(Enumerable.Range(0, ValuesPerRelease).Select(_ => (release.Write(), new List<object?>())));
            stored.ForEach(value => value.Meanings.Add(release.Read(value.Json)));
            running = release.Spec;
        }
        var again = new Release(running, random).Compare(records);
        yield return new(seed, Releases, true, [.. again.Mismatches.Concat(again.Rollbacks).Select(found => found.Message),
            .. again.Additions.Select(added => $"added {added}")], null);
    }

    private sealed record Trial(int Seed, int Release, bool IsUnchanged, string[] Findings, string? Misreading)
    {
        public RecordedShape[] Shapes { get; init; } = [];

        public string? RollbackFault { get; init; }

        public override string ToString() => $"Seed {Seed}, release {Release}: {Misreading}{RollbackFault} {string.Join(' ', Findings)}" +
            string.Concat(Shapes.Select(shape => $"\n    {shape.Text} {shape.Details}"));
    }

    private sealed class Release
    {
        private readonly SpecCompiler _types = new();
        private readonly SpecValues _values;

        public Release(ObjectSpec spec, Random random) =>
            (Spec, _values, Shape) = (spec, new(_types, random), new(StoredKind.Event, "event", _types.TypeOf(spec), _types.Options));

        public ObjectSpec Spec { get; }

        public TypeShape Shape { get; }

        public ShapePlan Compare(List<RecordedShape> records) => new(new([Shape], new()), records, sendsCommands: false);

        public string Write() => JsonSerializer.Serialize(_values.Make(Spec), _types.TypeOf(Spec), _types.Options);

        public object? Read(string json) => _values.MeaningOf(Spec, JsonSerializer.Deserialize(json, _types.TypeOf(Spec), _types.Options));

        /// <summary>A value that fails to deserialize is no fault, because nothing is decided on it.</summary>
        public string? FaultAfterRollback(Release newer, List<RecordedShape> before, List<RecordedShape> added, IEnumerable<string> stored)
        {
            if (added.Exists(shape => before.Exists(shape.IsSame))
                || !before[^1].IsSame(before.Last(each => before.Find(each.IsSame) == (object)each)))
                return null; // one of the two returns to an earlier shape, which the records cannot tell from a rollback
            var guard = ValueGuard.Of(Shape, [.. before, .. added], new());
            string? WhyUnreadable(string json) => guard?.WhyUnreadable(Encoding.UTF8.GetBytes(json));

            var lost = stored.Select(json => WhyUnreadable(json) is { } why ? $"{json} was read before: {why}" : null);
            var misread = Enumerable.Range(0, ValuesPerRelease).Select(_ => newer.Write()).Where(json => WhyUnreadable(json) is null)
                .Where(json => Misreading(json, []) is null && !SpecValues.AreSame(Read(json), newer.Read(json))) // that may be an object
                .Select(json => Misreading(json, [newer.Read(json)]));
            return lost.Concat(misread).FirstOrDefault(fault => fault is not null);
        }

        public string? Misreading(string json, List<object?> meanings)
        {
            try
            {
                var now = Read(json);
                return meanings.TrueForAll(before => SpecValues.AreSame(before, now)) ? null : $"{json} has another meaning.";
            }
            catch (Exception e) when (e is JsonException or NotSupportedException or ArgumentException or InvalidOperationException)
            {
                return $"{json} cannot be read: {e.Message}";
            }
        }
    }
}
