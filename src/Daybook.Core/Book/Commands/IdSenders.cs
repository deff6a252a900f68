using Daybook.Core.Model;

namespace Daybook;

/// <summary>
/// The user who chose the command id of the current request (docs/design/command-ids.md#repeated-requests). It flows with the execution
/// context, because an application's own endpoint passes on only the id.
/// </summary>
internal static class IdSenders
{
    private static readonly AsyncLocal<Choice?> s_current = new();

    /// <summary>The <see cref="CommandOptions.Sender"/> for a stored id; 0 if it has none, or a request hash covers the user.</summary>
    public static ulong Of(CommandId id, CommandOptions options) =>
        s_current.Value is { } choice && options.RequestHash == 0 && TenantScope.Of(options).Qualify(choice.Id) == id ? choice.Sender : 0;

    /// <summary>Holds until the calling async method returns.</summary>
    public static void Set(CommandId id, string user) => s_current.Value = new Choice(id, HashMix.Text(user) | 1);

    private sealed record Choice(CommandId Id, ulong Sender);
}
