using Daybook.Hosting.Tests.Templates;

namespace Daybook.Hosting.Tests.Upgrades;

/// <summary>
/// Requests that make the application use some formats and messages, and a model of their effects. List it in <see cref="UpgradeLoad"/>,
/// and put its commands into the folder <c>Application</c>.
/// </summary>
internal interface IWorkload
{
    /// <summary>Sends one round of requests, and throws if one fails. Rounds do not overlap.</summary>
    Task SendAsync(Deployment deployment);

    /// <summary>Whether the background work of all rounds is done. No round is running.</summary>
    Task<bool> HasCaughtUpAsync(Deployment deployment);

    /// <summary>Compares the book with the model, through every ready process, once it has caught up.</summary>
    Task VerifyAsync(Deployment deployment);
}
