using Microsoft.Extensions.DependencyInjection;

namespace Daybook;

/// <summary>What other packages of Daybook register with a book, and applications do not.</summary>
internal static class InternalRegistrations
{
    /// <summary>Registers the read models of the projections in a container.</summary>
    public static void AddReadModels(this DaybookBuilder builder, IServiceCollection services, string? key) =>
        builder.Projections.Services.ForEach(add => add(services, key));
}
