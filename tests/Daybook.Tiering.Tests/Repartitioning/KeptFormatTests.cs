using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Subjects;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>A version that refuses the journals of a book also refuses their copies.</summary>
public sealed class KeptFormatTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemorySubjectKeyStore _keys = new();

    [Fact]
    public async Task Repartitioned_journal_is_numbered_and_its_recovery_point_states_format_6_for_an_encrypted_result()
    {
        var records = new MemoryCoordinator();
        await using (var book = await FilledAsync())
            await book.RepartitionAsync(new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(records)), 2);
        Assert.Equal([10], await FormatsAsync(LedgerPurpose.Journal));
        Assert.Equal([6], await FormatsAsync(LedgerPurpose.RecoveryPoint));
    }

    [Fact]
    public async Task Restored_journal_keeps_the_format_of_its_entries()
    {
        var (under, records) = (new MemoryUnderStore(), new MemoryCoordinator());
        await using (var book = await FilledAsync())
            await book.BackUpAsync(under);
        await new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(records)).RestoreAsync(under);
        Assert.Equal([10], await FormatsAsync(LedgerPurpose.Journal));
    }

    private async Task<Book> FilledAsync()
    {
        var book = await new DaybookBuilder().UseMemory().UseSubjectKeys(_keys).AddHandlers(typeof(Patients))
            .Configure(options => options.Partitions = 1).OpenAsync();
        await book.SendAsync(new Admit("1", "Ann"), CommandId.From("admit", "1"));
        return book;
    }

    private async Task<SortedSet<int>> FormatsAsync(LedgerPurpose purpose)
    {
        var formats = new SortedSet<int>();
        await foreach (var id in _ledgers.ListAsync())
        {
            var ledger = await _ledgers.OpenAsync(id);
            if (ledger.LastAddConfirmed.Value >= 0 && LedgerOrigin.TryRead(ledger.Metadata.Span)!.Purpose == purpose)
                formats.Add((await ledger.ReadAsync(new EntryId(0))).Data.Span[1]);
        }
        return formats;
    }

    internal sealed record Admit(string Patient, [PersonalData] string? Name);

    internal sealed record Badge([PersonalData] string? Name);

    [EventType("test.admitted")]
    internal sealed record Admitted([PersonalData] string? Name);

    internal sealed record Patient(string? Name)
    {
        public static Patient Create(Admitted e) => new(e.Name);
    }

    private static class Patients
    {
        public static Decision<Badge> Handle(Admit c, Patient? patient) => Decision.Emit(new Admitted(c.Name)).Return(new Badge(c.Name));
    }
}
