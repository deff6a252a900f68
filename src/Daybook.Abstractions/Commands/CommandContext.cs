namespace Daybook;

/// <summary>
/// Information about the command being decided. A handler receives it by declaring a parameter of this type, and should use its time
/// instead of the system clock.
/// </summary>
/// <param name="CommandId">The command's id.</param>
/// <param name="Time">The UTC time at which the command is handled, by the clock of the process that handles it. The events get this
/// time.</param>
/// <param name="Tenant">The command's tenant, or null if it has none.</param>
public readonly record struct CommandContext(CommandId CommandId, DateTimeOffset Time, string? Tenant);
