namespace Daybook.Core.Log;

/// <summary>A set of steps of transactions. Owners number their transactions, so each step takes about a byte.</summary>
internal sealed class StepSet
{
    private const int WordBits = 6;

    private readonly Dictionary<(TransactionId Word, TransactionStep Kind), ulong> _words = [];

    public bool IsEmpty => _words.Count == 0;

    public void Add((TransactionId Id, TransactionStep Kind) step) =>
        _words[WordOf(step)] = _words.GetValueOrDefault(WordOf(step)) | BitOf(step.Id);

    public bool Contains((TransactionId Id, TransactionStep Kind) step) => (_words.GetValueOrDefault(WordOf(step)) & BitOf(step.Id)) != 0;

    private static (TransactionId, TransactionStep) WordOf((TransactionId Id, TransactionStep Kind) step) =>
        (step.Id with { Number = step.Id.Number >> WordBits }, step.Kind);

    private static ulong BitOf(TransactionId id) => 1UL << (int)(id.Number & ((1 << WordBits) - 1));
}
