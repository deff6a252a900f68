using System.Runtime.InteropServices;

namespace Daybook.Core.Model;

/// <summary>One aggregate that a command names.</summary>
/// <param name="Stream">Its stream.</param>
/// <param name="Model">How its state folds.</param>
/// <param name="Required">True when the handler's parameter is not nullable: an absent aggregate rejects the command.</param>
internal readonly record struct Target(StreamId Stream, AggregateModel Model, bool Required)
{
    private readonly byte _naming; // a byte fits into the padding, so that the struct does not grow

    /// <summary>True when no command names it: its handler looks it up, or an event belongs to it by a tag.</summary>
    public bool IsTag { get; init; }

    /// <summary>True when it is locked only because it may hold a timer of one of its <see cref="AggregateModel.Twins"/>.</summary>
    public bool IsTwin { get; init; }

    /// <summary>How its key is spelled in the name of its stream.</summary>
    public KeyNaming Naming { get => (KeyNaming)_naming; init => _naming = (byte)value; }

    /// <summary>The text of its key, without a tenant's prefix.</summary>
    public ReadOnlySpan<char> Key => Stream.Value.AsSpan(Model.Category.Length + 1 + PrefixLength);

    private byte PrefixLength { get; init; }

    /// <summary>Replaces aggregates by those that their keys name in a scope.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a key is reserved or gets too long.</exception>
    public static void MoveAll(List<Target> targets, TenantScope scope)
    {
        foreach (ref var target in CollectionsMarshal.AsSpan(targets))
        {
            if (!scope.IsNone || TenantScope.IsMarked(target.Key))
                target = target.In(scope);
        }
    }

    /// <summary>The aggregate that its key names in a scope.</summary>
    /// <inheritdoc cref="MoveAll"/>
    public Target In(TenantScope scope) => scope.IsNone || !Model.Category.Contains('/', StringComparison.Ordinal)
        ? this with { Stream = Model.Codec.Reserved.Qualify(scope, Stream), PrefixLength = (byte)scope.Prefix.Length }
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"A tenant cannot use '{Model.StateType}', because its category '{Model.Category}' contains '/'. Choose one without.");

    /// <summary>The index of a stream among targets; -1 if it is not there.</summary>
    public static int IndexOf(StreamId stream, ReadOnlySpan<Target> targets)
    {
        var index = targets.Length - 1;
        while (index >= 0 && targets[index].Stream != stream)
            index--;
        return index;
    }

    /// <summary>Whether the key of an event, and its state type if it has one, can mean this aggregate.</summary>
    /// <param name="emission">The event.</param>
    /// <param name="text">The exact text of its key, if the caller has it.</param>
    public bool Matches(in Emission emission, string? text = null) =>
        (emission.StateType is null || emission.StateType == Model.StateType)
        && (text is not null && Naming == KeyNaming.Exact ? Key.SequenceEqual(text) : IsNamedBy(emission.Key!));

    private bool IsNamedBy(object key) => key is StreamId stream
        ? stream == (PrefixLength == 0 ? Stream : TenantScope.Of(Stream).Local(Stream))
        : Key.SequenceEqual(KeyText.Of(key, Naming));
}
