namespace Daybook.Core.Tests.Jobs;

public sealed class ExceptionTextTests
{
    [Fact]
    public void Cause_that_a_message_quotes_adds_only_its_type()
    {
        var cause = new FormatException("No ink.", new IOException("Jam"));
        var error = new DaybookException(ErrorCode.HandlerFailed, "It failed: No ink.", cause);

        Assert.Equal("It failed: No ink. (FormatException) ---> IOException: Jam", ExceptionText.Describe(error));
    }

    [Fact]
    public void Description_that_is_wrapped_is_not_repeated()
    {
        var cause = new AggregateException(new FormatException("One"), new IOException("Two", new TimeoutException("Late")));
        var error = new DaybookException(ErrorCode.Unavailable, $"It gave up: {ExceptionText.Describe(cause)}", cause);

        Assert.EndsWith("(One) (Two) (FormatException) (IOException) ---> TimeoutException: Late", error.Message, StringComparison.Ordinal);
        Assert.Equal(error.Message, ExceptionText.Describe(error));
    }

    [Fact]
    public void Mask_of_an_exception_covers_its_causes()
    {
        var error = new FormatException("No label", new IOException("Jam at Ann"));
        MaskedErrors.Note(error, text => text.Replace("Ann", "***", StringComparison.Ordinal));

        Assert.Equal("FormatException: No label ---> IOException: Jam at ***", ExceptionText.Describe(error));
    }
}
