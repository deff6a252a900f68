using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>A typed command with its binding.</summary>
internal sealed class CommandRequest<TCommand> : WriteRequest
    where TCommand : notnull
{
    private CommandBinding<TCommand> _binding;
    private readonly TCommand _command;
    private Target _first;

    /// <summary>Finds out which aggregates the command names.</summary>
    /// <param name="binding">Its handler, for this command.</param>
    /// <param name="command">The command.</param>
    /// <param name="id">Its id.</param>
    /// <param name="options">Its options.</param>
    /// <param name="fingerprint">That of the first sender, where the command came from another process.</param>
    /// <exception cref="DaybookException">It names none, or one by a bad key (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public CommandRequest(CommandBinding<TCommand> binding, TCommand command, CommandId id, CommandOptions options,
        ulong? fingerprint = null)
        : base(id, options)
    {
        _binding = binding;
        _command = command;
        var targets = ThreadBuffers.Targets();
        try
        {
            binding.Collect(command, targets, KeyNaming.Exact);
            Target.MoveAll(targets, TenantScope.Of(options));
            if (targets.Count == 0)
                throw new DaybookException(ErrorCode.InvalidArgument, $"The command '{typeof(TCommand).Name}' names no aggregate.");
            _first = targets[0];
            All = targets.Count > 1 ? [.. targets] : null;
        }
        finally
        {
            targets.Clear();
        }
        Fingerprint = fingerprint ?? CommandFingerprint.Under(options, binding.FingerprintOf(command));
        (HasTwoSpellings, HasLookups) = (binding.HasTwoSpellings, binding.Lookups.Length > 0);
    }

    public override ulong Fingerprint { get; }

    public override string Name => CommandFingerprint.NameOf(typeof(TCommand));

    public override Target First => _first;

    public override object? Command => _command;

    public override CommandBinding Binding => _binding;

    public override object? Result => _binding.Returned;

    public override Target[] TargetsUnder(KeyNaming naming)
    {
        var targets = new List<Target>();
        _binding.Collect(_command, targets, naming);
        Target.MoveAll(targets, TenantScope.Of(Options));
        return [.. targets];
    }

    public override void Respell(Target[] targets) => (_first, All) = (targets[0], targets.Length > 1 ? targets : null);

    public override Decision Decide(ReadOnlySpan<StreamState> states, CommandContext context) =>
        KeepResult(_binding.Decide(_command, states, context)!);

    public override Decision? Decide(ReadOnlySpan<StreamState> states, CommandContext context, AggregateLookup lookup)
    {
        try
        {
            return _binding.Decide(_command, states, context, lookup) is { } decision ? KeepResult(decision) : null;
        }
        catch (DaybookException) when (lookup.IsVoid) // a lazy result looks aggregates up while it is written
        {
            return null;
        }
    }

    private Decision KeepResult(Decision decision)
    {
        if (decision.Result is not null || _binding.Returned is not null) // it may have been decided before
            _binding = _binding.Returning(decision.Result);
        return decision;
    }

    public override void HasHung() => _binding.HasHung();

    public override void Write(RecordEncoder encoder, EventCodec codec)
    {
        encoder.WriteText(CommandNames.FullNameOf(typeof(TCommand)));
        var place = encoder.BeginLength();
        try
        {
            _binding.Form.Send(_command, encoder);
            encoder.EndLength(place);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The command '{Name}' cannot be sent to another process, since it cannot be serialized: {ExceptionText.Of(e)}", e);
        }
    }
}
