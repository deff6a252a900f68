using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;
using Daybook.Ledgers;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Subjects;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Refolds;

/// <summary>A market in stores that outlive a restart. The readings of its meters expire.</summary>
internal sealed class MarketBook
{
    private readonly MemorySubjectKeyStore _keys = new();
    private readonly ReleasedBook _stores = new(builder => builder);
    private readonly ManualTime _time = new();

    public IProjectionSink Sink { get; set; } = new MemoryProjections();

    public int Partitions { get; init; } = 4;

    /// <summary>Replaces the usual store.</summary>
    public ILedgerStore? Ledgers { get; init; }

    /// <summary>Sells for 10, 20 and so on at one stall, as <c>sale/1</c>, <c>sale/2</c> and so on.</summary>
    public static async Task SellAsync(Book book, params string[] notes)
    {
        foreach (var (index, note) in notes.Index())
        {
            var sell = new Sell($"{index + 1}", "ann", "ann@example.org", "fish", note, 10 * (index + 1));
            Assert.IsType<Outcome.Accepted>(await book.Send(sell));
        }
    }

    /// <summary>Deletes the readings from before the last restart.</summary>
    public static async Task ExpireAsync(Book book) => await book.Expiry!.WorkAsync(rests: false, default);

    /// <summary>Each start is 40 days after the last one.</summary>
    public ValueTask<Book> OpenAsync(Func<DaybookBuilder, DaybookBuilder> release)
    {
        _time.Advance(TimeSpan.FromDays(40));
        var builder = _stores.Builder().UseSubjectKeys(_keys).UseProjectionSink(_ => new(Sink))
            .Configure(options => options.Partitions = Partitions)
            .WithRetention(policies => policies.Category<Meter>(Retention.For(TimeSpan.FromDays(30))));
        if (Ledgers is { } ledgers)
            builder.UseLedgers(_ => new(ledgers));
        return release(builder).OpenAsync(time: _time);
    }

    public ValueTask<Book> OpenWithAsync(Func<DaybookBuilder, DaybookBuilder> projections) =>
        OpenAsync(builder => projections(builder.AddHandlers(typeof(MarketHandlers))));
}
