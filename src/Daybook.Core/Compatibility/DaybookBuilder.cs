using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook;

public sealed partial class DaybookBuilder
{
    /// <summary>Adds a reaction with a singleton lifetime.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public DaybookBuilder AddReaction<[DynamicallyAccessedMembers(InjectedClass.Needed)] TReaction>()
        where TReaction : class, IReaction => AddReaction<TReaction>(ServiceLifetime.Singleton);

    void IStorageBuilder.AddProjectionWriter(Func<IProjectionSink, IServiceProvider?, IProjectionWriter> open)
    {
        ArgumentNullException.ThrowIfNull(open);
        Projections.AddWriterWithoutClass(open);
    }
}
