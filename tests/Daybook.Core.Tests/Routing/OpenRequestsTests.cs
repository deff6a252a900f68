using Daybook.Core.Rpc;
using Daybook.Scheduling;
using Daybook.Servers;

namespace Daybook.Core.Tests.Routing;

public sealed class OpenRequestsTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private static readonly byte[] s_result = [0, 7];
    private static readonly byte[] s_error = ResponseError.ToBytes(new DaybookException(ErrorCode.NotOwner, "It moves."));
    private readonly List<string> _sent = [];
    private readonly OpenRequests<string> _open;
    private string? _owner = "a";
    private TimeSpan _now;

    public OpenRequestsTests() => _open = new(
        _ => _owner, (to, letter) => _sent.Add(letter.IsInquiry ? $"{to}?{string.Join(',', letter.Inquired())}" : $"{to}{letter.Number}"),
        _ => new DaybookException(ErrorCode.NotOwner, "Nobody has it."));

    [Fact]
    public async Task Request_that_its_receiver_does_not_know_is_sent_again_under_its_number()
    {
        var response = Ask();
        Pass(RouteTimes.LatestInquiry);
        Respond("a", 1, []);
        Respond("a", 1, s_result);
        Respond("a", 1, []);

        Assert.Equal(s_result, await response);
        Assert.Equal(["a1", "a?1", "a1"], _sent);
    }

    [Fact]
    public async Task Error_leaves_a_request_in_doubt_only_if_it_was_sent_twice()
    {
        var (once, twice) = (Ask(), Ask());
        Respond("a", 2, []);
        Respond("a", 1, s_error);
        Respond("a", 2, s_error);

        Assert.Equal(s_error, await once);
        Assert.Contains("It moves", (await Assert.ThrowsAsync<InDoubtException>(() => twice)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task New_owner_gets_the_late_requests_at_once_and_an_error_of_the_old_one_does_not_end_them()
    {
        var late = Ask();
        Pass(RouteTimes.LatestInquiry);
        _ = Ask();

        _owner = "b";
        _open.Review(_now);
        Respond("a", 1, s_error);
        Respond("b", 1, s_result);

        Assert.Equal(["a1", "a?1", "a2", "b1"], _sent);
        Assert.Equal(s_result, await late);
    }

    [Fact]
    public async Task Request_waits_briefly_for_an_owner_and_is_not_in_doubt_if_none_comes()
    {
        _owner = null;
        var first = Ask();
        Pass(RouteTimes.WaitForOwner);
        _ = Ask();
        Pass(RouteTimes.Tick);
        _owner = "a";
        _open.Review(_now);

        Assert.Equal(ErrorCode.NotOwner, (await Assert.ThrowsAsync<DaybookException>(() => first)).Code);
        Assert.Equal(["a2"], _sent);
    }

    [Fact]
    public void Inquiry_comes_sooner_where_responses_come_fast()
    {
        for (var number = 1; number <= 100; number++)
        {
            _ = Ask();
            Respond("a", number, s_result);
        }
        _ = Ask();
        Pass(RouteTimes.Tick);

        Assert.Equal("a?101", _sent[^1]);
    }

    [Fact]
    public async Task Inquiries_become_rarer_and_end_at_the_timeout()
    {
        var response = Ask();
        Pass(s_timeout + RouteTimes.Tick);

        Assert.Equal(8, _sent.Count(letter => letter == "a?1")); // at 0.1, 0.2, 0.4, 0.8, 1.6, 2.6, 3.6 and 4.6 s
        await Assert.ThrowsAsync<InDoubtException>(() => response);
        Assert.True(_open.IsEmpty);
    }

    [Fact]
    public async Task Closing_ends_unsent_requests_at_once_and_lets_the_others_get_their_responses()
    {
        var (answered, unanswered) = (Ask(), Ask());
        _owner = null;
        var unsent = Ask();

        _open.Close(RouteTimes.Closing);
        _owner = "a";
        Pass(RouteTimes.Closing - RouteTimes.Tick);
        Respond("a", 1, s_result);
        Pass(RouteTimes.Tick);

        Assert.DoesNotContain("a3", _sent);
        Assert.Equal(ErrorCode.Closed, (await Assert.ThrowsAsync<DaybookException>(() => unsent)).Code);
        Assert.Equal(s_result, await answered);
        Assert.True(_open.IsEmpty);
        await Assert.ThrowsAsync<InDoubtException>(() => unanswered);
    }

    private Task<byte[]> Ask()
    {
        var response = new Promise<byte[]>(new InlineScheduler());
        _open.Add(default, [1, 2, 3], response, s_timeout, _now);
        return response.Task;
    }

    private void Respond(string from, long number, byte[] bytes) => _open.Take(from, new Letter(LetterKind.Response, number, bytes), _now);

    private void Pass(TimeSpan time)
    {
        for (var end = _now + time; _now < end;)
            _open.Review(_now += RouteTimes.Tick);
    }
}
