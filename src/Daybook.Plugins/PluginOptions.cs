namespace Daybook.Plugins;

/// <summary>
/// Options for loading plugins, such as shared assemblies and required signatures. Set them in <see cref="PluginExtensions.AddPlugins"/>.
/// </summary>
public sealed class PluginOptions
{
    /// <summary>
    /// The names of assemblies that plugins load from the host, so that both use the same types. <c>Daybook.Abstractions</c> and .NET's
    /// assemblies are already shared. Add the assemblies with the commands and events that the host and plugins exchange. Default: no
    /// additional assemblies.
    /// </summary>
    public ISet<string> SharedAssemblies { get; } =
        new HashSet<string>(StringComparer.OrdinalIgnoreCase)
        {
            typeof(IPlugin).Assembly.GetName()
                .Name!, "Microsoft.Extensions.DependencyInjection.Abstractions", "Microsoft.Extensions.Logging.Abstractions",
        };

    /// <summary>
    /// The host's services that plugins may use in addition to <see cref="IDaybook"/>, loggers and the clock. Name their assemblies in
    /// <see cref="SharedAssemblies"/>, unless they are part of .NET. Default: none.
    /// </summary>
    public ISet<Type> SharedServices { get; } = new HashSet<Type>();

    /// <summary>
    /// The number of failures in a row after which a handler is quarantined, so that it receives no more commands. Default 10.
    /// </summary>
    public int FailuresBeforeQuarantine { get; set; } = 10;

    internal List<string> PublicKeys { get; } = [];

    /// <summary>
    /// Requires plugins to be signed, and trusts the given key. Call it once for each trusted key. Without it, plugins need no signature.
    /// </summary>
    /// <param name="publicKey">The public half of the EC key that <see cref="PluginSignature.Sign"/> signs with, as PEM.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the text is not an EC key in PEM format.</exception>
    public void RequireSignature(string publicKey)
    {
        PluginSignature.KeyOf(publicKey).Dispose();
        PublicKeys.Add(publicKey);
    }

    internal void Validate()
    {
        if (FailuresBeforeQuarantine < 1)
            throw new DaybookException(
                ErrorCode.InvalidArgument, $"{nameof(FailuresBeforeQuarantine)} is {FailuresBeforeQuarantine}; it must be at least 1.");
    }
}
