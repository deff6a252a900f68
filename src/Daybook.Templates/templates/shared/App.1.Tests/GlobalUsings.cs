global using Daybook;
global using Daybook.Testing.Scenarios;

// If the application uses Orleans, its namespace is imported into every file, and has an ErrorCode too.
global using ErrorCode = Daybook.ErrorCode;
