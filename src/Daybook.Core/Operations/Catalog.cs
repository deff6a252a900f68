using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Daybook.Core.Rpc;

namespace Daybook.Core.Operations;

/// <summary>Lists every query and action of an operator.</summary>
internal static class Catalog
{
    /// <summary>The queries that run on the owner of a partition.</summary>
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "A silo must decode these even if it never uses Operations itself.")]
    internal static void RegisterOwnerQueries()
    {
        OwnerQueries.Register(StatusQuery.Number, StatusQuery.Read);
        OwnerQueries.Register(ResumeQuery.Number, ResumeQuery.Read);
        OwnerQueries.Register(LockWaitsQuery.Number, LockWaitsQuery.Read);
    }
}
