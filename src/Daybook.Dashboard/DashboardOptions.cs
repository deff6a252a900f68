namespace Daybook.Dashboard;

/// <summary>What <see cref="DashboardEndpoints.MapDaybookDashboard"/> shows, and what may be done there.</summary>
public sealed class DashboardOptions
{
    /// <summary>The key of the book that is shown, in a host that has several. Default null:
    /// the book that was added without a key.</summary>
    public string? Book { get; set; }

    /// <summary>
    /// A secret of at least 16 characters that admits to the dashboard, for applications that have no users. Browsers ask for it as a
    /// password, and the tool sends it as <c>--token</c>. It is ignored where an authorization policy applies. Default null: the
    /// configuration value <c>Daybook:Dashboard:Token</c>, if there is one.
    /// </summary>
    public string? Token { get; set; }

    /// <summary>
    /// Whether requests from this machine need no policy or token outside Development, too. Set it only if no reverse proxy runs on the
    /// machine: the requests of a proxy can look like local ones. Default false.
    /// </summary>
    public bool AllowLocalRequests { get; set; }

    /// <summary>
    /// The authorization policy of the application that a user must fulfil to change anything, such as to retry the event that a projection
    /// is parked at. Default null: nothing can be changed. Every action is recorded in the book with the name of the user.
    /// </summary>
    public string? ActionPolicy { get; set; }

    /// <summary>
    /// A policy that a user must satisfy in addition to <see cref="ActionPolicy"/> for actions that cannot be undone, such as redacting
    /// an event or deleting a tenant. Default null: no additional policy.
    /// </summary>
    public string? IrreversibleActionPolicy { get; set; }
}
