using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.CommandIds;

/// <summary>A time-ordered id shows that a retry comes after the retention.</summary>
public sealed class LateRetryTests : IAsyncLifetime
{
    private readonly BusyBook _busy = new();

    public Task InitializeAsync() => _busy.OpenAsync();

    public async Task DisposeAsync() => await _busy.DisposeAsync();

    [Fact]
    public async Task J5_forgotten_id_is_refused_and_new_ones_are_not()
    {
        var id = NewId();
        await SendAsync(id);
        await ForgetAsync();

        var refusal = await Assert.ThrowsAsync<DaybookException>(() => SendAsync(id));
        await Assert.ThrowsAsync<DaybookException>(async () => await _busy.Book.SendAsync(new Move("a", "b", 1), id));
        await SendAsync(NewId());
        await SendAsync(CommandId.From("import", $"{id}"));

        Assert.Contains("CommandId.From(source, messageId)", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(3, await _busy.Book.AmountOf("a"));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Old_id_is_new_to_a_book_that_has_forgotten_nothing(bool hasIndex)
    {
        await (hasIndex ? _busy.PushOutAsync() : Task.CompletedTask);

        Assert.IsType<Outcome.Accepted>(await SendAsync(CommandId.From("queue", "1", _busy.Time.GetUtcNow().AddDays(-30))));
    }

    [Fact]
    public async Task Hash_that_looks_old_is_accepted_once_another_has_shown_an_impossible_time()
    {
        await ForgetAsync();
        await SendAsync(new(Guid.Parse("e3b0c442-98fc-7c14-9afb-f4c8996fb924")));

        Assert.IsType<Outcome.Accepted>(await SendAsync(new(Guid.Parse("0180c442-98fc-7c14-9afb-f4c8996fb924"))));
    }

    [Theory, InlineData(1970), InlineData(2099)]
    public async Task Client_with_a_wrong_clock_does_not_end_the_check(int year)
    {
        var id = NewId();
        await SendAsync(id);
        await ForgetAsync();

        Assert.IsType<Outcome.Accepted>(await SendAsync(new(Guid.CreateVersion7(new(year, 6, 1, 0, 0, 0, TimeSpan.Zero)))));

        await Assert.ThrowsAsync<DaybookException>(() => SendAsync(id));
    }

    private CommandId NewId() => new(Guid.CreateVersion7(_busy.Time.GetUtcNow()));

    private Task<Outcome> SendAsync(CommandId id) => _busy.Book.SendAsync(new Change("a", 1), id).AsTask();

    private async Task ForgetAsync()
    {
        await _busy.PushOutAsync();
        _busy.Time.Pass(TimeSpan.FromHours(25));
        await _busy.SettleAsync();
    }
}
