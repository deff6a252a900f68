using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Orleans.Partitions;
using Daybook.Testing.Time;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class OpenQuestionsTests
{
    private static readonly PartitionId s_partition = new(1);
    private static readonly TimeSpan s_patience = TimeSpan.FromHours(1);
    private static readonly byte[] s_outcome = Written(null);
    private static readonly byte[] s_error = Written(new DaybookException(ErrorCode.NotOwner, "It moves."));
    private readonly ManualTime _time = new();
    private readonly OpenQuestions _open;

    public OpenQuestionsTests() => _open = new OpenQuestions(new InlineScheduler(), _time);

    /// <summary>The letter that asks after a question may overtake it. Questions that then failed, and were asked again under another
    /// number, could be overtaken again and again, until their time was over.</summary>
    [Fact]
    public async Task Question_that_its_partition_does_not_know_is_sent_again_and_takes_the_answer_to_either()
    {
        var (question, answer) = Ask();
        Assert.Equal((s_partition, question), _open.Answer(Unknown(question)));
        Assert.Null(_open.Answer(new Letter(question.Number, s_outcome)));
        Assert.Equal(s_outcome, await answer);
        Assert.Null(_open.Answer(Unknown(question)));
    }

    [Fact]
    public async Task Error_leaves_a_question_in_doubt_only_if_it_was_sent_twice()
    {
        var (once, twice) = (Ask(), Ask());
        _open.Answer(Unknown(twice.Question));
        _open.Answer(new Letter(once.Question.Number, s_error));
        _open.Answer(new Letter(twice.Question.Number, s_error));
        Assert.Equal(s_error, await once.Answer);
        Assert.Contains("It moves", (await Assert.ThrowsAsync<InDoubtException>(() => twice.Answer)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Question_is_asked_after_sooner_where_answers_come_fast()
    {
        for (var i = 0; i < 100; i++)
            _open.Answer(new Letter(Ask().Question.Number, s_outcome));
        var number = Ask().Question.Number;
        _time.Advance(OpenQuestions.Soonest);
        Assert.Equal([number], Assert.Single(_open.TakeLate()).Value);
    }

    [Fact]
    public async Task Question_is_asked_after_ever_more_rarely_and_given_up_after_the_patience()
    {
        var ((number, _), answer) = Ask();
        Assert.Empty(_open.TakeLate());
        _time.Advance(OpenQuestions.Usual);
        Assert.Equal([number], Assert.Single(_open.TakeLate()).Value);
        Assert.Empty(_open.TakeLate());
        _time.Advance(OpenQuestions.Usual);
        Assert.Equal([number], Assert.Single(_open.TakeLate()).Value);
        for (var i = 0; i < 20; i++)
        {
            _time.Advance(OpenQuestions.Rarest);
            Assert.Single(_open.TakeLate());
        }
        _time.Advance(s_patience);
        Assert.Empty(_open.TakeLate());
        await Assert.ThrowsAsync<InDoubtException>(() => answer);
    }

    private (Letter Question, Task<byte[]> Answer) Ask() => _open.Add(s_partition, [1, 2, 3], s_patience);

    private static Letter Unknown(Letter question) => new(question.Number, []);

    private static byte[] Written(DaybookException? error)
    {
        var encoder = new RecordEncoder();
        MessageBodies.WriteError(encoder, error);
        return encoder.WrittenSpan.ToArray();
    }
}
