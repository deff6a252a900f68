using Daybook.Core.Rpc;

namespace Daybook.Core.Tests.Routing;

public sealed class ResponderTests
{
    private static readonly Letter s_request = new(LetterKind.Request, 1, [5]);
    private readonly List<(long Number, int Length)> _sent = [];

    [Fact]
    public async Task Inquiry_gets_responses_again_and_learns_which_requests_were_lost()
    {
        var response = new TaskCompletionSource<byte[]>();
        var responder = new Responder(_ => new(response.Task), Note);
        responder.Take(s_request);
        responder.Take(Letter.Inquiry([1, 2]));
        Assert.Equal([(2, 0)], _sent);

        await Task.Run(() => response.SetResult([7])); // without the test's synchronization context, the responder continues inline
        responder.Take(Letter.Inquiry([1, 2]));

        Assert.Equal([(2, 0), (1, 1), (1, 1), (2, 0)], _sent);
    }

    [Fact]
    public void Request_that_arrives_twice_runs_once()
    {
        var responder = new Responder(request => new(request), Note);
        responder.Take(s_request);
        responder.Take(s_request);
        Assert.Equal([(1, 1)], _sent);
    }

    [Fact]
    public void Long_responses_are_not_kept()
    {
        var responder = new Responder(_ => new(new byte[100_000]), Note);
        responder.Take(s_request);
        responder.Take(Letter.Inquiry([1]));
        Assert.Equal([(1, 100_000), (1, 0)], _sent);
    }

    private void Note(Letter letter) => _sent.Add((letter.Number, letter.Bytes.Length));
}
