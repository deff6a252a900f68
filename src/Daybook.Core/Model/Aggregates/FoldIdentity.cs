using System.Buffers.Binary;
using System.Globalization;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;

namespace Daybook.Core.Model;

/// <summary>
/// Identifies the code that makes an aggregate's state of its events. The id is a hash of that code and of the aggregate's version. It is 0
/// where neither says anything: in snapshots of 0.1.0 and 0.2.0, for Daybook's own states, and for version 1 in a program without IL.
/// </summary>
/// <param name="id">The id of the running code.</param>
/// <param name="equal">The ids of earlier folds that give the same states, the nearest first.</param>
internal sealed class FoldIdentity(uint id, params uint[] equal)
{
    private static readonly string[] s_comparers = ["StringComparer", "IEqualityComparer", "IComparer"];

    public static FoldIdentity Unknown { get; } = new(0);

    /// <summary>The id in new snapshots. It is the oldest of the equal folds, so that the releases before a harmless change can use
    /// them too.</summary>
    public uint Written { get; private init; } = equal.Length > 0 ? equal[^1] : id;

    /// <summary>The id that the book records. It is the same at every start of a release, and in every build of its code.</summary>
    public uint Recorded => Unverified ?? (equal.Length > 0 ? equal[^1] : id);

    /// <summary>Whether snapshots name the <see cref="FoldSurroundings"/> too, and so do not show the id.</summary>
    private bool HasSurroundings => Surrounded.Length > 0;

    /// <summary>Whether the application has raised the aggregate's version.</summary>
    public bool IsVersioned { get; private init; }

    /// <summary>The id that the book records for a fold with a value that cannot be compared. Such a fold writes another id in each run.
    /// Null for any other fold.</summary>
    public uint? Unverified { get; private init; }

    /// <summary>Whether it uses a comparer, which 0.5.0 dropped from a state after each event. A plain class failed instead.</summary>
    public bool MayHaveLostComparer { get; private init; }

    /// <summary>See <see cref="FoldText.LateBound"/>. Null too if the application has declared that only the id matters.</summary>
    public string? LateBound { get; private init; }

    /// <summary>The ids that earlier releases, which compare less, accept for the same code.</summary>
    private uint[] Former { get; init; } = [];

    /// <summary>What stands for the id and its equals in snapshots; empty if they stand for themselves.</summary>
    private uint[] Surrounded { get; init; } = [];

    private bool IsOfBuild { get; init; }

    /// <summary>Whether a <c>[HarmlessChange]</c> with the same id twice declares that nothing but the code matters.</summary>
    private bool IsSelfContained { get; init; }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: an attribute of the state is not valid.</exception>
    public static FoldIdentity Of(
        AggregateModel aggregate, RegisteredEvents events, Action<string> warn, out FoldText code, Func<Type, bool>? isLeftOut = null)
    {
        var state = aggregate.StateType;
        var version = state.GetCustomAttribute<AggregateAttribute>()?.Version ?? 1;
        if (version < 1)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The Version of the state '{state}' is {version}; it starts at 1.");
        code = TypeReflection.IsSupported ? FoldCode.Of(aggregate, events, isLeftOut) : FoldText.None;
        var text = code.Text;
        var mayHaveLostComparer = aggregate is { Form: CopiedStateForm { IsStored: true }, IsPlainClass: false }
            && Array.Exists(s_comparers, name => text.Contains(name, StringComparison.Ordinal));
        var rules = code.Text.Length == 0 ? "" : RulesOf(aggregate, mayHaveLostComparer);
        var id = IdOf(code.Text + rules, version);
        var former = IdOf(code.Former, version);
        if (code.Uncomparable.Length == 0 || aggregate.Dependency is not null || !aggregate.Form.IsStored
            || ChangesOf(state).Contains((id, id)))
        {
            var withoutRules = IdOf(code.Text, version);
            return new(id, EqualTo(id, state))
            {
                IsVersioned = version > 1,
                MayHaveLostComparer = mayHaveLostComparer,
                Former = [former, .. EqualTo(former, state), withoutRules, .. EqualTo(withoutRules, state)],
                IsSelfContained = ChangesOf(state).Contains((id, id)),
                LateBound = ChangesOf(state).Contains((id, id)) ? null : code.LateBound,
            };
        }
        warn($"The fold of '{state}' uses {string.Join(" and ", code.Uncomparable)}, which cannot be compared between starts. So each " +
            "aggregate is rebuilt from its events after every start. Use plain values instead, such as numbers, strings, records and " +
            $"collections. If the value never changes a state, mark the type with {new FoldIdentity(id).DeclarationFor(id)}.");
        return new(IdOf(code.ForThisRun(), version))
        {
            IsVersioned = version > 1,
            MayHaveLostComparer = mayHaveLostComparer,
            Unverified = id,
            LateBound = code.LateBound,
        };
    }

    /// <param name="code">A description of the code; empty if there is none.</param>
    /// <param name="version">The version of the aggregate.</param>
    public static uint IdOf(string code, int version)
    {
        if (code.Length == 0 && version == 1)
            return 0;
        var text = string.Create(CultureInfo.InvariantCulture, $"{version}\n{code}");
        return Math.Max(1, BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text))));
    }

    /// <summary>The same fold, for snapshots that are valid only in the same surroundings.</summary>
    public FoldIdentity Within((string Text, bool IsOfBuild) surroundings)
    {
        if (surroundings.Text.Length == 0 || IsSelfContained || Unverified is not null)
            return this;
        uint[] ids = [.. equal.Prepend(id).Select(each => IdOf(FormattableString.Invariant($"{each:x8} {surroundings.Text}"), version: 1))];
        return new(id, equal)
        {
            Written = ids[^1],
            Surrounded = ids,
            IsOfBuild = surroundings.IsOfBuild,
            IsVersioned = IsVersioned,
            MayHaveLostComparer = MayHaveLostComparer,
            Former = Former,
        };
    }

    public bool Matches(uint fold) => HasSurroundings ? Surrounded.AsSpan().Contains(fold) : IsDeclared(fold);

    /// <summary>Whether another fold may have had the same code, so that its snapshot is better than events that cannot be folded.
    /// </summary>
    public bool MayMatch(uint fold) =>
        fold == 0 || Unverified is not null || IsOfBuild || IsDeclared(fold) || Former.AsSpan().Contains(fold);

    /// <summary>The attribute that declares the change from another fold harmless.</summary>
    public string DeclarationFor(uint fold) => $"[HarmlessChange(\"{fold:x8}\", \"{Unverified ?? id:x8}\")]";

    /// <summary>The same for the fold in a snapshot. One that names its surroundings does not show which id it had.</summary>
    public string DeclarationForSnapshot(uint fold) => HasSurroundings
        ? $"{DeclarationFor(id)}, and from then on raise its Version when the serializer, or code that Daybook cannot read, changes"
        : DeclarationFor(fold);

    private bool IsDeclared(uint fold) => fold == id || equal.AsSpan().Contains(fold);

    /// <summary>What makes the same code give other states than it gave in 0.5.0; empty if nothing does.</summary>
    private static string RulesOf(AggregateModel aggregate, bool mayHaveLostComparer) =>
        aggregate.Conventions.Rules + (aggregate.KeepsIgnoredMembers ? "ignored " : "")
        + (aggregate.Form.HasSuspectSnapshots || mayHaveLostComparer ? "copy" : "");

    /// <summary>The ids that the <c>[HarmlessChange]</c> attributes of a type declare equal to one, the nearest first.</summary>
    public static uint[] EqualTo(uint id, Type state)
    {
        var changes = ChangesOf(state);
        List<uint> equal = [id];
        for (var i = 0; i < equal.Count; i++)
            equal.AddRange([.. changes.Where(change => change.To == equal[i]).Select(change => change.From).Except(equal)]);
        return [.. equal.Skip(1)];
    }

    private static (uint From, uint To)[] ChangesOf(Type state) => [.. state.GetCustomAttributes<HarmlessChangeAttribute>(inherit: false)
        .Select(change => (Parse(change.From, state), Parse(change.To, state))).Order()];

    private static uint Parse(string? text, Type state) =>
        text is { Length: 8 } && uint.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var fold)
            ? fold
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{text}' in [HarmlessChange] on '{state}' is not the id of a fold, which has eight hexadecimal digits. Copy the " +
                "attribute from the log message that reports the change.");
}
