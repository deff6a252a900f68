using Orleans.Concurrency;
using Orleans.Placement;
using Orleans.Transactions.Abstractions;

namespace Daybook.Orleans.Tests.Providers;

[GenerateSerializer]
public sealed record Note
{
    [Id(0)]
    public string? Text { get; set; }

    [Id(1)]
    public INoteGrain? Next { get; set; }

    [Id(2)]
    public Secretive? Hidden { get; set; }
}

public interface INoteGrain : IGrainWithStringKey
{
    /// <returns>The ETag.</returns>
    Task<string?> WriteAsync(Note note, bool waitsAtGate = false);

    /// <summary>Changes the state, and leaves the write to the deactivation.</summary>
    Task ChangeAsync(string text);

    Task<Note> ReadAsync();

    Task DeactivateAsync();
}

public interface ISingleNoteGrain : INoteGrain;

/// <summary>A note that Orleans activates twice when it is busy.</summary>
public interface ITwinNoteGrain : INoteGrain;

[PreferLocalPlacement]
[GrainType("note")]
internal sealed class NoteGrain([PersistentState("note")] IPersistentState<Note> note, Gate gate)
    : NoteGrainBase(note, gate), ISingleNoteGrain;

[StatelessWorker(2)]
internal sealed class TwinNoteGrain([PersistentState("note")] IPersistentState<Note> note, Gate gate)
    : NoteGrainBase(note, gate), ITwinNoteGrain;

/// <summary>An ordinary grain with a persistent state.</summary>
internal abstract class NoteGrainBase(IPersistentState<Note> state, Gate gate) : Grain, INoteGrain
{
    private bool _isChanged;

    public async Task<string?> WriteAsync(Note note, bool waitsAtGate)
    {
        await (waitsAtGate ? gate.PassAsync() : Task.CompletedTask);
        state.State = note;
        await state.WriteStateAsync();
        return state.Etag;
    }

    public Task ChangeAsync(string text)
    {
        (state.State.Text, _isChanged) = (text, true);
        return Task.CompletedTask;
    }

    public Task<Note> ReadAsync() => Task.FromResult(state.State);

    public Task DeactivateAsync()
    {
        DeactivateOnIdle();
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) =>
        _isChanged ? state.WriteStateAsync(cancellationToken) : Task.CompletedTask;
}

[GenerateSerializer]
public sealed class Till
{
    [Id(0)]
    public int Coins { get; set; }
}

public interface ITillGrain : IGrainWithStringKey
{
    [Transaction(TransactionOption.CreateOrJoin)]
    Task<int> ChangeAsync(int by);

    /// <summary>Credits the other till first, so that a lack of coins has something to undo.</summary>
    [Transaction(TransactionOption.Create)]
    Task PayAsync(ITillGrain to, int coins);

    Task DeactivateAsync();
}

/// <summary>A grain with a state of Orleans' own transactions.</summary>
[Reentrant]
[PreferLocalPlacement]
internal sealed class TillGrain([TransactionalState("till")] ITransactionalState<Till> till) : Grain, ITillGrain
{
    public Task<int> ChangeAsync(int by) => till.PerformUpdate(
        state => state.Coins + by >= 0 ? state.Coins += by : throw new InvalidOperationException("Too few coins."));

    public async Task PayAsync(ITillGrain to, int coins)
    {
        await to.ChangeAsync(coins);
        await ChangeAsync(-coins);
    }

    public Task DeactivateAsync()
    {
        DeactivateOnIdle();
        return Task.CompletedTask;
    }
}
