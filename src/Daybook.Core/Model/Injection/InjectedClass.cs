using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Model;

/// <summary>A class of the application whose object the book makes: a projection, a reaction, a behaviour, a preparation.</summary>
/// <param name="Type">The class.</param>
/// <param name="Own">The container that supplies what its constructor needs, in place of the host's; null for that.</param>
/// <param name="IsScoped">Whether each use gets a new object, in the scope of its command or event.</param>
internal sealed record InjectedClass(
    [param: DynamicallyAccessedMembers(InjectedClass.Needed)] [property: DynamicallyAccessedMembers(InjectedClass.Needed)] Type Type,
    IServiceProvider? Own = null, bool IsScoped = false)
{
    /// <summary>The members that a trimmed program has to keep.</summary>
    public const DynamicallyAccessedMemberTypes Needed = DynamicallyAccessedMemberTypes.PublicConstructors;

    /// <summary>What the container has registered, else a new object whose constructor gets what it needs from the container.</summary>
    /// <param name="services">The host's container; null if there is none.</param>
    /// <param name="owner">Disposes of the object, unless it is the container's.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it cannot be made; the message names the class and the
    /// reason.</exception>
    public object Make(IServiceProvider? services, OwnedObjects owner)
    {
        if (!IsScoped && (Own ?? services) is { } root && ScopedServices.NeededBy(Type, root, owner.Logger) is { } scoped)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{Type.Name} cannot be created: it is a singleton, so all commands and events would share the scoped service " +
                $"'{scoped}'. Pass ServiceLifetime.Scoped to AddBehavior, AddPreparation or AddReaction. In a projection or plugin, " +
                "take an IServiceScopeFactory instead.");
        var (made, isOurs) = MakeFrom(Own ?? services, isForOneUse: false);
        return isOurs ? owner.Own(made) : made;
    }

    /// <summary>Calls a new object. It and its scope end with the call.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: creating it has met an outage, as when a service connects
    /// to its server. Otherwise as <see cref="Make"/>.</exception>
    public async ValueTask<T> UseNewAsync<T>(IServiceProvider? services, ILogger logger, Func<object, ValueTask<T>> use)
    {
        if ((Own ?? services) is not { } container)
            return await UseOnceAsync(null, logger, use).ConfigureAwait(false);
        var scope = container.CreateAsyncScope();
        await using var ending = scope.ConfigureAwait(false);
        return await UseOnceAsync(scope.ServiceProvider, logger, use).ConfigureAwait(false);
    }

    /// <summary>Calls a new object in a scope that the caller owns.</summary>
    /// <inheritdoc cref="UseNewAsync" path="/exception"/>
    public async ValueTask<T> UseOnceAsync<T>(IServiceProvider? services, ILogger logger, Func<object, ValueTask<T>> use)
    {
        var (made, isOurs) = MakeFrom(services, isForOneUse: true);
        try
        {
            return await use(made).ConfigureAwait(false);
        }
        finally
        {
            if (isOurs)
                await OwnedObjects.ReleaseAsync(made, logger).ConfigureAwait(false);
        }
    }

    private (object Made, bool IsOurs) MakeFrom(IServiceProvider? services, bool isForOneUse)
    {
        try
        {
            return services is null ? (Activator.CreateInstance(Type)!, true)
                : services.GetService(Type) is { } registered ? (registered, false)
                : (ActivatorUtilities.CreateInstance(services, Type), true);
        }
        catch (Exception error) when (error is not DaybookException)
        {
            var cause = error is TargetInvocationException { InnerException: { } inner } ? inner : error;
            var code = isForOneUse && TransientErrors.IsOutage(cause) ? ErrorCode.Unavailable : ErrorCode.InvalidArgument;
            throw new DaybookException(code, services is null && error is MissingMethodException
                ? $"{Type.Name} has no parameterless constructor, and there is no container to supply its arguments. Open the book with " +
                    "a service provider, or in a host."
                : $"{Type.Name} cannot be created: {ExceptionText.Of(cause)}", error);
        }
    }
}
