using System.ComponentModel;

/// <summary>The entry point of the tool, which 0.1.0-preview made public.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public partial class Program;
