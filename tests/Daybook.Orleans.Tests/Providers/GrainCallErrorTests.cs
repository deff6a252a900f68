using System.Reflection;
using Daybook.Projections;

namespace Daybook.Orleans.Tests.Providers;

/// <summary>The errors that a reaction or projection gets when it calls a grain.</summary>
public sealed class GrainCallErrorTests
{
    [Fact]
    public void Call_that_a_silo_rejects_is_transient()
    {
        var rejection = (Exception)Activator.CreateInstance(
            typeof(OrleansMessageRejectionException), BindingFlags.Instance | BindingFlags.NonPublic, null, ["Forwarding failed"], null)!;

        Assert.Equal(FailureKind.Retry, ProjectionFailures.Of(rejection));
        Assert.Equal(FailureKind.Retry, ProjectionFailures.Of(new SiloUnavailableException()));
        Assert.Equal(FailureKind.RetryThenPark, ProjectionFailures.Of(new OrleansException("of the grain")));
    }
}
