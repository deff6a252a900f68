using Xunit.Sdk;

// xunit's own trait discoverer reads the constructor arguments from metadata, where the compiler puts their default values.
#pragma warning disable CS9113

namespace Daybook.Tiers;

/// <summary>Marks tests that need a server, a child process or a build, and the checks of earlier releases. The quick tier
/// leaves them out.</summary>
[TraitDiscoverer("Xunit.Sdk.TraitDiscoverer", "xunit.core")]
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class IntegrationAttribute(string name = "Tier", string value = "Integration") : Attribute, ITraitAttribute;

/// <summary>Marks a class whose tests need no server, but take several seconds together. The quick tier leaves them out.</summary>
[TraitDiscoverer("Xunit.Sdk.TraitDiscoverer", "xunit.core")]
[AttributeUsage(AttributeTargets.Class)]
internal sealed class SlowAttribute(string name = "Speed", string value = "Slow") : Attribute, ITraitAttribute;

/// <summary>Marks tests that are too slow for every run. Only the soak tier runs them.</summary>
[TraitDiscoverer("Xunit.Sdk.TraitDiscoverer", "xunit.core")]
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SoakAttribute(string name = "Tier", string value = "Soak") : Attribute, ITraitAttribute;

/// <summary>Marks integration and soak tests that also run on Windows and macOS. <see cref="PlatformFramework"/> skips the others
/// there.</summary>
[TraitDiscoverer("Xunit.Sdk.TraitDiscoverer", "xunit.core")]
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class PortableAttribute(string name = "Platform", string value = "Any") : Attribute, ITraitAttribute;
