namespace App._1;

/// <summary>What the host calls when it loads the plugin.</summary>
public sealed class Entry : IPlugin
{
    public void Register(IPluginBuilder book) => book.AddHandlersFrom<Entry>();
}
