namespace Daybook.Dashboard;

/// <summary>Options for the dashboard that <see cref="DashboardEndpoints.MapDaybookDashboard"/> maps.</summary>
public sealed class DashboardOptions
{
    /// <summary>
    /// The service key of the book to show, if the host has several books. Default null: the book that was added without a key.
    /// </summary>
    public string? Book { get; set; }

    /// <summary>
    /// An access token of at least 16 characters, for applications without user accounts. Browsers ask for it as a password, and the
    /// <c>daybook</c> tool takes it as <c>--token</c>. It is ignored where an authorization policy applies. Default null: the configuration
    /// value <c>Daybook:Dashboard:Token</c>, if there is one.
    /// </summary>
    public string? Token { get; set; }

    /// <summary>
    /// Whether requests from this machine skip the policy and token checks even outside the Development environment. Set it only if no
    /// reverse proxy runs on the machine, because proxied requests can look local. Default false.
    /// </summary>
    public bool AllowLocalRequests { get; set; }

    /// <summary>
    /// The authorization policy required for actions, such as retrying a projection's failed event. Default null: the dashboard is
    /// read-only. Every action is recorded in the book with the user's name.
    /// </summary>
    public string? ActionPolicy { get; set; }

    /// <summary>
    /// A policy that a user must satisfy in addition to <see cref="ActionPolicy"/> for actions that cannot be undone, such as redacting
    /// an event or deleting a tenant. Default null: no additional policy.
    /// </summary>
    public string? IrreversibleActionPolicy { get; set; }
}
