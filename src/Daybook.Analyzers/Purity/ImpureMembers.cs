using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Purity;

/// <summary>The members of the framework that a handler may not use.</summary>
internal static class ImpureMembers
{
    /// <summary>All members but constructors.</summary>
    private const string All = "*";

    private static readonly ILookup<string, (string Type, string[] Members, DiagnosticDescriptor Rule)> s_types = new[]
    {
        ("System.DateTime", "Now UtcNow Today", Rules.Clock),
        ("System.DateTimeOffset", "Now UtcNow", Rules.Clock),
        ("System.TimeProvider", "GetUtcNow GetLocalNow GetTimestamp CreateTimer", Rules.Clock),
        ("System.Diagnostics.Stopwatch", "StartNew GetTimestamp Start .ctor", Rules.Clock),
        ("System.Guid", "NewGuid CreateVersion7", Rules.Random),
        ("System.Random", "Shared .ctor", Rules.Random),
        ("System.Security.Cryptography.RandomNumberGenerator", All, Rules.Random),
        ("System.HashCode", "Combine ToHashCode", Rules.Random),
        ("System.String", "GetHashCode", Rules.Random),
        ("System.IO.Path", "GetRandomFileName GetTempFileName GetTempPath GetFullPath Exists", Rules.Outside),
        ("System.Environment", All, Rules.Outside),
        ("System.Globalization.CultureInfo", "CurrentCulture CurrentUICulture", Rules.Outside),
        ("System.Console", All, Rules.Outside),
        ("System.Diagnostics.Process", All, Rules.Outside),
        ("System.IO.File", All, Rules.Outside),
        ("System.IO.Directory", All, Rules.Outside),
        ("System.IO.FileSystemInfo", All, Rules.Outside),
        ("System.IO.DriveInfo", All, Rules.Outside),
        ("System.IO.FileStream", ".ctor", Rules.Outside),
        ("System.Net.Dns", All, Rules.Outside),
        ("System.Net.WebRequest", All, Rules.Outside),
        ("System.Net.WebClient", All, Rules.Outside),
        ("System.Net.Http.HttpMessageInvoker", All, Rules.Outside),
        ("System.Net.Http.Json.HttpClientJsonExtensions", All, Rules.Outside),
        ("System.Net.Mail.SmtpClient", All, Rules.Outside),
        ("System.Net.Sockets.Socket", All, Rules.Outside),
        ("System.Net.Sockets.TcpClient", All, Rules.Outside),
        ("System.Net.Sockets.UdpClient", All, Rules.Outside),
        ("System.Data.Common.DbConnection", All, Rules.Outside),
        ("System.Data.Common.DbCommand", All, Rules.Outside),
        ("Microsoft.EntityFrameworkCore.DbContext", All, Rules.Outside),
        ("Daybook.IDaybook", All, Rules.Outside),
        ("Daybook.IEventStore", All, Rules.Outside),
        ("System.Threading.Thread", "Start Sleep .ctor", Rules.Outside),
        ("System.Threading.ThreadPool", All, Rules.Outside),
        ("System.Threading.Timer", ".ctor", Rules.Outside),
        ("System.Threading.Tasks.Parallel", All, Rules.Outside),
        ("System.Threading.Tasks.Task", "Run Delay Start Yield", Rules.Outside),
        ("System.Threading.Tasks.TaskFactory", "StartNew", Rules.Outside),
    }.ToLookup(row => row.Item1.Substring(row.Item1.LastIndexOf('.') + 1), row => (row.Item1, row.Item2.Split(' '), row.Item3));

    /// <summary>Each type with its members, for the test that all of them exist.</summary>
    public static IEnumerable<(string Type, string[] Members)> Known =>
        s_types.SelectMany(rows => rows).Select(row => (row.Type, row.Members[0] == All ? [] : row.Members));

    /// <summary>The rule that forbids a member; null where none does.</summary>
    public static DiagnosticDescriptor? RuleOf(ISymbol member)
    {
        if (IsHarmless(member))
            return null;
        for (var type = member.ContainingType; type is not null; type = type.BaseType)
        {
            foreach (var row in s_types[type.Name])
            {
                if ((Array.IndexOf(row.Members, member.Name) >= 0 || (row.Members[0] == All && member.Name != ".ctor"))
                    && $"{type.ContainingNamespace}.{type.Name}" == row.Type)
                    return row.Rule;
            }
        }
        return null;
    }

    /// <summary>What stands on the context of a command for a member; null where nothing does.</summary>
    public static string? CureOf(ISymbol member) => (member.ContainingType.Name, member.Name) switch
    {
        ("DateTimeOffset", "Now" or "UtcNow") => "Time",
        ("DateTime", "UtcNow") => "Time.UtcDateTime",
        ("Guid", "NewGuid" or "CreateVersion7") => "CommandId.Value",
        _ => null,
    };

    /// <summary>Random numbers of a seed are the same each time, and the end of a line is no secret of the machine.</summary>
    private static bool IsHarmless(ISymbol member) => member switch
    {
        IMethodSymbol { Name: ".ctor", ContainingType.Name: "Random", Parameters.Length: > 0 } => true,
        { Name: "NewLine", ContainingType.Name: "Environment" } => true,
        _ => false,
    };
}
