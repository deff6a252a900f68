namespace Daybook.Analyzers.Tests;

public sealed class BehaviorTests
{
    private const string Limit = """
        using System.Threading;
        using System.Threading.Tasks;
        using Daybook;

        public abstract class Limit : ICommandBehavior
        {
            public ValueTask<Outcome> HandleAsync(object c, CommandId id, CommandOptions o, NextBehavior next, CancellationToken t) =>
                next(o);
        }

        """;

    private const string Pipeline = """
        namespace MediatR { public interface IPipelineBehavior<TRequest, TResponse>; }
        public sealed class Logging<TRequest, TResponse> : MediatR.IPipelineBehavior<TRequest, TResponse>;

        """;

    [Fact]
    public async Task Behavior_without_a_declaration_is_found() =>
        Assert.Equal(["DAYBOOK013: Quota"], await Code.Of(Limit + "public sealed class Quota : Limit;").FindingsAsync());

    [Theory]
    [InlineData("[Authorizes] public sealed class Quota : Limit;")]
    [InlineData("[Authorizes(false)] public class Quota : Limit; public sealed class DailyQuota : Quota;")]
    public async Task Own_or_inherited_declaration_is_enough(string code) => Assert.Empty(await Code.Of(Limit + code).FindingsAsync());

    [Fact]
    public async Task Pipeline_behavior_is_found_only_where_the_book_handles_requests()
    {
        Assert.Empty(await Code.Of(Pipeline).FindingsAsync());
        Assert.Equal(["DAYBOOK013: Logging"],
            await Code.Of(Pipeline + "namespace Daybook.MediatR { public interface IIdentifiedCommand; }").FindingsAsync());
    }
}
