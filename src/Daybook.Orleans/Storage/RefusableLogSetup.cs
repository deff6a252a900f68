using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Orleans.EventSourcing;
using Orleans.Metadata;

namespace Daybook.Orleans.Storage;

/// <summary>
/// Gives each <c>JournaledGrain</c> on one of Orleans' own providers a <see cref="RefusableLog{TState, TEvent}"/>. Orleans has no public
/// way to wrap the log of every provider, so this sets the grain's field. If that is not found, refusals are only logged.
/// </summary>
internal sealed class RefusableLogSetup(GrainClassMap classes) : IConfigureGrainContextProvider
{
    public bool TryGetConfigurator(
        GrainType grainType, GrainProperties properties, [NotNullWhen(true)] out IConfigureGrainContext? configurator)
    {
        // The context of a stateless worker has no lifecycle.
        var isWorker = properties.Properties.TryGetValue(WellKnownGrainTypeProperties.PlacementStrategy, out var placement)
            && placement == "StatelessWorkerPlacement";
        configurator = !isWorker && classes.TryGetGrainClass(grainType, out var grain) && LogOf(grain) is { } log ? new Setup(log) : null;
        return configurator is not null;
    }

    private static FieldInfo? LogOf(Type? grain) => grain is null ? null
        : !Is(grain, typeof(JournaledGrain<,>)) ? LogOf(grain.BaseType)
        : Array.Find(
            grain.GetFields(BindingFlags.Instance | BindingFlags.NonPublic), each => Is(each.FieldType, typeof(ILogViewAdaptor<,>)));

    private static bool Is(Type type, Type definition) => type.IsGenericType && type.GetGenericTypeDefinition() == definition;

    private sealed class Setup(FieldInfo log) : IConfigureGrainContext
    {
        public void Configure(IGrainContext context) =>
            context.ObservableLifecycle.Subscribe(nameof(RefusableLogSetup), GrainLifecycleStage.SetupState + 1, _ =>
            {
                Wrap(context);
                return Task.CompletedTask;
            });

        private void Wrap(IGrainContext context)
        {
            var grain = context.GrainInstance;
            if (!log.DeclaringType!.IsInstanceOfType(grain) || log.GetValue(grain) is not { } inner
                || inner.GetType().Assembly != typeof(ILogViewAdaptorFactory).Assembly)
                return;
            var wrapped = Activator.CreateInstance(typeof(RefusableLog<,>).MakeGenericType(log.FieldType.GenericTypeArguments),
                inner, grain, context.ActivationServices.GetRequiredService<GrainBook>().Scheduler)!;
            log.SetValue(grain, wrapped);
            context.SetComponent((IRefusableLog)wrapped);
        }
    }
}
