using Microsoft.Extensions.DependencyInjection;

namespace Daybook;

/// <summary>What other packages of Daybook register with a book, and applications do not.</summary>
internal static class InternalRegistrations
{
    /// <summary>Registers an event type that no state needs to take.</summary>
    public static DaybookBuilder AddEventType(this DaybookBuilder builder, Type type) =>
        builder.Register(model => model.AddUnchangingEvent(type));

    /// <summary>Folds every event a second time from its stored form and refuses commands whose two folds differ.</summary>
    public static DaybookBuilder CheckFolds(this DaybookBuilder builder, bool checks = true) =>
        builder.Register(model => model.ChecksFolds = checks);

    /// <summary>Decides every command a second time and refuses those whose two decisions differ.</summary>
    public static DaybookBuilder CheckPurity(this DaybookBuilder builder) =>
        builder.Register(model => model.ChecksPurity = true);

    /// <summary>Registers the read models of the projections in a container.</summary>
    public static void AddReadModels(this DaybookBuilder builder, IServiceCollection services, string? key) =>
        builder.Projections.Services.ForEach(add => add(services, key));
}
